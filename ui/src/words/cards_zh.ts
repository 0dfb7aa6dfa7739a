// Simplified Chinese translations for the "What changed?" cards. They are bundled with the cards' code.

import { zh } from "./zh.ts";

Object.assign(zh, {
  "Nothing stands out": "未见异常",
  "Compared with {time}": "对比时段：{time}",
  "There is too little history to compare with.": "历史日志太少，暂时无法判断。",
  "This node runs an older version that cannot detect changes.": "此节点版本较旧，无法判断。",
  "Rare patterns and values were left out": "少见的模式和值未计入",
  "Durations and percentages are estimates": "耗时和占比为估计值",
  "similar lines: {n}": "同类日志 {n} 行",
  "Details": "详情",
  "a new error": "新错误",
  "a new warning": "新警告",
  "a new kind of line": "新类型的日志",
  "more errors": "错误增多",
  "more warnings": "警告增多",
  "more lines": "日志增多",
  "fell silent": "日志中断",
  "far fewer lines": "日志骤减",
  "slower": "变慢",
  "errors are concentrated": "错误集中",
  "{now}, usually {usual}": "{now}，平时 {usual}",
  "all services": "全部服务",
  "Preceded by:": "此前发生：",
  "Meanwhile:": "同时发生：",
  "In common:": "共同点：",
  "New errors": "新错误",
  "Other new errors": "其他新错误",
  "approximate": "近似",
  "Expand": "展开",
  "Collapse": "收起",
});

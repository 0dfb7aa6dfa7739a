// Simplified Chinese translations for the panels that are loaded on demand. They are bundled with those panels' code
// (see vite.config.ts) to keep the initial page load small.

import { agentsZh } from "./agents_zh.ts";
import "./cards_zh.ts";
import { chartsZh } from "./charts_zh.ts";
import { differencesZh } from "./differences_zh.ts";
import { keepZh } from "./keep_zh.ts";
import { lossesZh } from "./losses_zh.ts";
import { standingZh } from "./standing_zh.ts";
import { zh } from "./zh.ts";

export const panelsZh: Record<string, string> = {
  ...agentsZh,
  ...chartsZh,
  ...differencesZh,
  ...keepZh,
  ...lossesZh,
  ...standingZh,

  // Menus, tabs and lists that have no file of their own.
  "Name of this search": "为此搜索命名",
  "Save": "保存",
  "Saved": "已保存",
  "Delete {name}": "删除 {name}",
  "not firing": "未触发",
  "First seen": "首次出现",
  "Group": "分组",
  "Service": "服务",
  "Errors": "错误",
  "Errors over time": "各时段的错误",
  "no service": "无服务名",
  "1 service": "1 个服务",
  "{n} services": "{n} 个服务",
  "Look for changes": "查找变化",
  "There are too many services, so {lines} could not be shown. Narrow the search.": "服务过多，有 {lines}未能显示。请缩小搜索范围。",
};
Object.assign(zh, panelsZh);

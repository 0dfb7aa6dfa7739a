// Simplified Chinese translations for the list of lines, its columns, and the counts in the sidebar.

export const rowsZh: Record<string, string> = {
  "View": "视图",
  "Raw": "原文",
  "Show lines as they were written": "按原样显示日志行",
  "Toggle raw lines": "切换是否显示原文",
  "Find all lines with this ID": "查找包含此 ID 的所有日志行",
  "Resize the details": "调整详情面板的宽度",
  "Same host": "同一主机",
  "Skip to the lines": "跳到日志行",

  // Columns.
  "Message": "消息",
  "Line": "日志行",
  "Show {name} as a column": "将 {name} 显示为列",
  "Remove the column {name}": "移除 {name} 列",
  "Sort by {name}": "按 {name} 排序",
  "{lines} sorted by {name}.": "{lines}已按 {name} 排序。",

  // Selected text.
  "Selected text": "选中的文字",
  "Only": "只看",
  "Exclude": "排除",
  "Everywhere": "全局查找",
  "Copy": "复制",

  // Requests and exceptions.
  "Time since the first line": "距第一行的时间",
  "caused by": "起因",
  "{n} more frames": "另有 {n} 个栈帧",

  // Field counts.
  "service": "服务",
  "All {n} fields": "全部 {n} 个字段",
  "Find a field or value": "查找字段或值",
  "No field or value was found.": "未找到字段或值。",
  "Only frequent values could be searched.": "只能在常见值中查找。",
  "{lines} with other values": "另有 {lines}为其他值",
  "These values come from a sample of {n} lines. Open a field to count all lines.":
    "展开字段即可精确统计；在此之前，其值取自 {n} 行样本。",
  "Sort by time": "按时间排序",
  "Sorting by {name} did not finish.": "按 {name} 排序未完成。",
  "These are the first {n} of {lines} sorted by {name}.": "{lines}已按 {name} 排序，这里显示前 {n} 行。",
  "1 line without this field was left out.": "已略去 1 行没有此字段的日志。",
  "{n} lines without this field were left out.": "已略去 {n} 行没有此字段的日志。",
  "1 line with another kind of value was left out.": "已略去 1 行值类型不同的日志。",
  "{n} lines with another kind of value were left out.": "已略去 {n} 行值类型不同的日志。",
  "Narrow the search to see the rest.": "如需查看其余日志，请缩小搜索范围。",
  "Download up to {n} lines sorted by {name}": "下载按 {name} 排序的日志（最多 {n} 行）",
  "This node runs an older version that does not support sorting by a field.": "此节点版本较旧，不支持按字段排序。",
  "share": "占比",
  "count if": "条件计数",
  "Error rate": "错误率",
  "Lines with {condition}": "满足 {condition} 的行数",
  "Share of lines with {condition}": "满足 {condition} 的行占比",
  "This node runs an older version that does not support working hours or a minimum number of lines.": "此节点版本较旧，不支持工作时段或最少行数。",
};

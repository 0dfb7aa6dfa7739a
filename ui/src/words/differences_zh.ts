// Simplified Chinese translations for "What is different?".

export const differencesZh: Record<string, string> = {
  "Compare with": "对比",
  "All other lines": "其余全部日志",
  "Other lines with {what}": "{what} 的其余日志",
  "Before and after": "前后时段",
  "The preceding period": "前一时段",
  "“{wanted}” has no lines to compare, so “{used}” is used instead.": "“{wanted}”没有可对比的日志，已改用“{used}”。",
  "In other lines of the same requests": "同一请求的其他日志中",
  "These requests": "这些请求",
  "Other requests": "其他请求",
  "These lines": "这些日志",
  "Other lines": "对比日志",
  "{lines} compared with {others}": "{lines}对比 {others}",
  "Implied by the search and hidden: {fields}": "已隐藏由搜索条件决定的字段：{fields}",
  "Not compared: {fields}": "未对比：{fields}",
  "There are no lines to compare.": "没有可对比的日志。",
  "Search, or drag across the chart, to compare the selected lines with the rest.": "搜索或在图表上拖选，即可与其余日志对比。",
};

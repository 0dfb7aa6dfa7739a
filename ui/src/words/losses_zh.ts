// Simplified Chinese translations for the loss log.

export const lossesZh: Record<string, string> = {
  "Lost, rejected and stalled lines": "丢失、被拒绝和滞留的日志",
  "Ongoing": "仍在发生",
  "Ended": "已结束",
  "Dismiss all": "关闭全部提示",
  "Confirm": "确认",
};

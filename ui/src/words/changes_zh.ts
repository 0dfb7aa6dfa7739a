// What changed, and what is different.

export const changesZh: Record<string, string> = {
  "What is different?": "有何不同？",
};

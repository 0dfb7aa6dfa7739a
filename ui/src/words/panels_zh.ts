// 简体中文 of what opens on request. It is loaded with that code (vite.config.ts), so that the first load stays small.

import { agentsZh } from "./agents_zh.ts";
import { chartsZh } from "./charts_zh.ts";
import { keepZh } from "./keep_zh.ts";
import { standingZh } from "./standing_zh.ts";
import { zh } from "./zh.ts";

export const panelsZh: Record<string, string> = { ...agentsZh, ...chartsZh, ...keepZh, ...standingZh };
Object.assign(zh, panelsZh);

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

export const panelsZh: Record<string, string> = { ...agentsZh, ...chartsZh, ...differencesZh, ...keepZh, ...lossesZh, ...standingZh };
Object.assign(zh, panelsZh);

import { render } from "preact";
import { App } from "./view/app.tsx";
import { followAddress } from "./state/board.ts";
import { followTyping } from "./state/box.ts";
import { watchCluster } from "./state/cluster.ts";
import { keepSession } from "./state/login.ts";
import { keepPanel } from "./state/panel.ts";
import { applySettings } from "./state/settings.ts";
import { watchStanding } from "./state/standing.ts";

applySettings();
keepSession();
followAddress();
followTyping();
keepPanel();
render(<App />, document.getElementById("app")!);
watchCluster();
watchStanding();

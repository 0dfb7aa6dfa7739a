import { render } from "preact";
import { App } from "./view/app.tsx";
import { followTyping } from "./state/box.ts";
import { watchCluster } from "./state/cluster.ts";
import { showAddress } from "./state/page.ts";
import { keepPanel } from "./state/panel.ts";
import { applySettings } from "./state/settings.ts";
import { watchStanding } from "./state/standing.ts";

applySettings();
showAddress();
followTyping();
addEventListener("popstate", showAddress);
keepPanel();
render(<App />, document.getElementById("app")!);
watchCluster();
watchStanding();

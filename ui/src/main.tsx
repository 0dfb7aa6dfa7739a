import { render } from "preact";
import { App } from "./view/app.tsx";
import { Boundary, reportExceptions } from "./view/dialogs/boundary.tsx";
import { followAddress } from "./state/board.ts";
import { followTyping } from "./state/box.ts";
import { watchCluster } from "./state/cluster.ts";
import { keepSession } from "./state/login.ts";
import { applySettings } from "./state/settings.ts";
import { watchStanding } from "./state/standing.ts";

reportExceptions();
applySettings();
keepSession();
followAddress();
followTyping();
render(<Boundary><App /></Boundary>, document.getElementById("app")!);
watchCluster();
watchStanding();

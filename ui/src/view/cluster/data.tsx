// Shows lost lines, and where the cluster's lines come from and are stored. This part of the cluster panel is loaded on
// demand, whereas the problems and the nodes must also be available when the node has stopped responding.

import type { JSX } from "preact";
import type { ClusterState } from "../../node/status.ts";
import { LargestTopics } from "./fill.tsx";
import { LogSources } from "./inputs.tsx";
import { Losses } from "./losses.tsx";
import { Storage } from "./storage.tsx";

export function ClusterData(known: ClusterState): JSX.Element {
  return (
    <>
      <Losses entries={known.losses} />
      <LogSources inputs={known.inputs} />
      <Storage {...known} />
      <LargestTopics />
    </>
  );
}

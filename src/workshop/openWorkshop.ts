import sources from "virtual:region-sources";
import { editOf, EXERCISES, FAMOUS_BUGS } from "@chronik/core/workshop";
import type { PagePort } from "../../ui/pageContext.ts";
import type { WorkshopPort } from "../../ui/screens/workshop/workshop.ts";
import type { Toast } from "../app/notices.ts";
import { copyOrSave } from "../share/share.ts";
import type { PageStore } from "../app/store.ts";
import { Drafts } from "./drafts.ts";
import { openEngine } from "./sandbox/engine.ts";
import { storedRun } from "./storedRun.ts";
import { WHOLE_RAFT, WHOLE_RAFT_SOURCE } from "./wholeRaft.ts";
import { Workshop } from "./workshop.ts";

interface Page {
  readonly store: PageStore;
  readonly dispatch: PagePort["dispatch"];
}

/** There is only one, even if the screen's download is retried. */
let opened: Workshop | undefined;

/** Connects the Workshop to the page and the browser. */
export function openWorkshop(page: Page, showToast: (toast: Toast) => void): WorkshopPort {
  if (opened !== undefined) return opened;
  const { store } = page;
  const workshop = new Workshop({
    tasks: [...EXERCISES, WHOLE_RAFT, ...FAMOUS_BUGS],
    sourceOf: (region) => (region === WHOLE_RAFT.region ? WHOLE_RAFT_SOURCE : sources[region]!),
    editOf: (hunks) => editOf(hunks, sources),
    storedRun,
    openEngine,
    drafts: new Drafts(() => localStorage),
    showAddress(address, title) {
      const { route } = store.pending();
      if (route.screen !== "workshop") return;
      page.dispatch({
        kind: "navigate",
        to: { ...route, desk: { address, title } },
        replaces: true,
      });
    },
    copyLink(address) {
      const link = `${location.origin}${location.pathname}${address}`;
      void copyOrSave(link, "Link", "chronik-workshop.txt").then(showToast);
    },
    showProblem: (problem) => store.change({ problem }),
    dispatch: page.dispatch,
  });
  const follow = (): void => {
    const { route } = store.pending();
    void workshop.follow(route.screen === "workshop" ? route.wanted : null);
  };
  store.subscribe(follow);
  follow();
  addEventListener("storage", () => workshop.storageChanged());
  return (opened = workshop);
}

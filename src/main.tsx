import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { loadScreen, selectScreen } from "../ui/screens/screens.ts";
import { Page } from "../ui/Page.tsx";
import { PageProvider } from "../ui/pageContext.ts";
import { watchStyles } from "../ui/shared/failedStyles.ts";
import { App } from "./app.ts";
import { startSession } from "./session/startWorker.ts";
import "./fonts.css";

const root = document.getElementById("root");
if (root === null) throw new Error("index.html has no element #root");
const container = root;

watchStyles();

const stepsByDefault = matchMedia("(prefers-reduced-motion: reduce)").matches;
const app = new App(startSession, !stepsByDefault);

// Start before the first render, so that the worker simulates while React renders.
const opened = app.start();
// An embedded page waits until its panels are known, or the other panels would flash. A shared run waits too,
// because it may redirect to another release.
if (/[?&]embed=/.test(location.search)) void opened.then(draw);
else {
  const loaded = loadScreen(selectScreen(app.store.pending()), app);
  void (location.hash === "" ? loaded : opened.then(() => loaded)).then(draw);
}
// The Back button and a pasted link change the URL without reloading the page.
addEventListener("popstate", () => void app.start());
requestAnimationFrame(function frame(wallMs) {
  try {
    app.tick(wallMs);
  } catch (error) {
    if (!app.recover()) throw error;
  }
  requestAnimationFrame(frame);
});

/** Delays offline caching, so that it does not compete with the initial load. */
const KEEP_OFFLINE_AFTER_MS = 5_000;
void opened.then(() => {
  // A page that watches real brokers is useless without its server, which may stop at any time.
  if (app.store.pending().realBrokers != null) return;
  setTimeout(keepOffline, KEEP_OFFLINE_AFTER_MS);
  addEventListener("online", () => void keepOffline());
});

function draw(): void {
  const page = (
    <StrictMode>
      <PageProvider value={app}>
        <Page />
      </PageProvider>
    </StrictMode>
  );
  let recoveredFrom: unknown = null;
  const reactRoot = createRoot(container, {
    // React has unmounted the page by now.
    onUncaughtError(error) {
      const { editedCode } = app.store.pending();
      if (editedCode === null || editedCode === recoveredFrom) return reportError(error);
      recoveredFrom = editedCode;
      setTimeout(() => {
        app.recover();
        reactRoot.render(page);
      });
    },
  });
  reactRoot.render(page);
}

/** Installs the service worker, so that later visits need no network. */
async function keepOffline(): Promise<void> {
  if (!import.meta.env.PROD) return;
  try {
    await navigator.serviceWorker.register("./serviceWorker.js", { updateViaCache: "none" });
  } catch {
    // The browser is offline or forbids service workers, as in a private window or a cross-site iframe.
  }
}

import { removeDocumentedPaths } from "./documentedPaths.mjs";

removeDocumentedPaths();

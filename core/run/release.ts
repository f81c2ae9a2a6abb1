/** The version of this release, as stored in links and run files. It must match both package manifests. */
export const RELEASE = "0.10.0";

/** The release assumed for links and run files that do not specify one. */
export const FIRST_RELEASE = "0.1.0";

/** The headline until a run's first view arrives. The title is "" while its link or file is being read. */
export const openingText = (title: string): string =>
  `${title === "" ? "The run" : `“${title}”`} is starting.`;

/** See scripts/build/workshop/taskLinks.ts. */
declare module "virtual:task-links" {
  const links: readonly {
    readonly task: {
      readonly id: string;
      readonly kind: "exercise" | "bug";
      readonly title: string;
    };
    readonly lessons: readonly string[];
  }[];
  export default links;
}

/** See scripts/build/workshop/regionSources.ts. */
declare module "virtual:region-sources" {
  import type { Region, RegionSource } from "@chronik/core/workshop";

  const sources: Readonly<Partial<Record<Region, RegionSource>>>;
  export default sources;
}

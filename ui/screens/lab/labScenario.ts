/** The scenario in which a visitor enters the Lab. */
export const LAB_SCENARIO = "failover";

/** The topic in a name such as "orders-0". A topic's name may contain dashes itself. */
export const topicOf = (name: string): string => name.slice(0, name.lastIndexOf("-"));

export const numberOf = (name: string): string => name.slice(name.lastIndexOf("-") + 1);

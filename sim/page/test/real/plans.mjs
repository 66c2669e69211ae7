// Sessions for the tests of the live page, as links.

const six = (line) => [1, 2, 3, 4, 5, 6].map(line).join('\n');

/** Ten brokers, twenty partitions, and six producers and consumers. */
export const large = new URLSearchParams({ plan: `plan 2
for 10s
mode unbounded
brokers 10
set group.initial.rebalance.delay.ms=0
set offsets.topic.num.partitions=1
topic orders partitions=12 replicas=3
topic payments partitions=8 replicas=3
${six((i) => `do 1s producer shop-${i} topic=${i % 2 ? 'orders' : 'payments'} rate=40`)}
${six((i) => `do 1s consumer billing-${i} group.id=billing topics=orders,payments`)}
` }).toString();

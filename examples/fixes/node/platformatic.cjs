// Copies orders to invoices one by one with @platformatic/kafka. The argument is the group protocol. An error ends the process.
const { Consumer, Producer } = require("@platformatic/kafka");

const client = { clientId: "billing", bootstrapBrokers: String(process.env.KAFKA_BOOTSTRAP_SERVERS).split(",") };
const member = { ...client, groupId: "billing" };
// The default session is longer than the timeout of a request, so a join after a crash would time out.
const orders = new Consumer(process.argv[2] === "consumer" ? { ...member, groupProtocol: "consumer" } : { ...member, sessionTimeout: 10_000 });
const invoices = new Producer(client);
process.on("SIGTERM", () => orders.close(true, () => process.exit()));

/**
 * Returns the messages of an error and of its causes.
 * @param {Error & {errors?: Error[]}} error
 * @returns {string[]}
 */
function messages(error) {
  return [error.message, ...(error.errors ?? []).flatMap(messages)];
}

process.on("uncaughtException", (error) => {
  console.error([...new Set(messages(error))].join(" "));
  process.exit(1);
});

async function main() {
  const stream = await orders.consume({ topics: ["orders"], mode: "committed", fallbackMode: "earliest", autocommit: false });
  for await (const order of stream) {
    await invoices.send({ acks: -1, messages: [{ topic: "invoices", key: order.key, value: order.value }] });
    await order.commit();
  }
}

main();

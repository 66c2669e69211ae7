// Copies orders to invoices with @platformatic/kafka. An error ends the process, unless it is that of a plain commit.
const { Consumer, Producer, FetchIsolationLevels } = require("@platformatic/kafka");

const transactions = process.argv.includes("transactions");
const client = { clientId: "billing", bootstrapBrokers: String(process.env.KAFKA_BOOTSTRAP_SERVERS).split(",") };
const name = transactions ? { transactionalId: `billing-${process.env.HOSTNAME}` } : {};
const orders = new Consumer({ ...client, groupId: "billing" });
const invoices = new Producer({ ...client, ...name, idempotent: true });

async function main() {
  const stream = await orders.consume({
    topics: ["orders"],
    mode: "committed",
    fallbackMode: "earliest",
    autocommit: false,
    isolationLevel: FetchIsolationLevels.READ_COMMITTED,
  });
  for await (const order of stream) {
    const messages = [{ topic: "invoices", key: order.key, value: order.value }];
    if (transactions) {
      const transaction = await invoices.beginTransaction();
      await transaction.addConsumer(orders);
      await transaction.send({ messages });
      await transaction.addOffset(order);
      await transaction.commit();
    } else {
      await invoices.send({ messages });
      await Promise.resolve(order.commit()).catch((error) => console.log("no commit:", error.message));
    }
  }
}

main();

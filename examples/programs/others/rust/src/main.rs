//! Writes an invoice for each order, with rdkafka and Tokio.
use rdkafka::consumer::{Consumer, StreamConsumer};
use rdkafka::producer::{FutureProducer, FutureRecord};
use rdkafka::util::Timeout;
use rdkafka::{ClientConfig, Message};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", std::env::var("KAFKA_BOOTSTRAP_SERVERS")?);
    let invoices: FutureProducer = config.create()?;
    config.set("group.id", "billing").set("auto.offset.reset", "earliest").set("enable.auto.offset.store", "false");
    let orders: StreamConsumer = config.create()?;
    orders.subscribe(&["orders"])?;
    loop {
        let Ok(order) = orders.recv().await else { continue };
        let invoice = FutureRecord::to("invoices").key(order.key().unwrap_or_default()).payload("paid");
        invoices.send(invoice, Timeout::Never).await.map_err(|(error, _)| error)?;
        let _ = orders.store_offset_from_message(&order); // it fails if the partition has moved
    }
}

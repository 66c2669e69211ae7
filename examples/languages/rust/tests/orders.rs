use rskafka::client::{ClientBuilder, partition::{Compression, UnknownTopicHandling}};
use tokio::io::{AsyncBufReadExt, BufReader};

#[tokio::test]
async fn process() {
    let mut trial = tokio::process::Command::new("simrun").args(["serve", "--listen=127.0.0.1:0", "--topic=orders"])
        .stdout(std::process::Stdio::piped()).kill_on_drop(true).spawn().unwrap();
    let line = BufReader::new(trial.stdout.as_mut().unwrap()).lines().next_line().await.unwrap().unwrap();
    round_trip(line.replace("serving ", "")).await;
}

async fn round_trip(server: String) {
    let client = ClientBuilder::new(vec![server]).build().await.unwrap();
    let orders = client.partition_client("orders", 0, UnknownTopicHandling::Retry).await.unwrap();
    let record = rskafka::record::Record { key: None, value: Some("hello".into()), headers: Default::default(), timestamp: Default::default() };
    orders.produce(vec![record.clone()], Compression::NoCompression).await.unwrap();
    assert_eq!(orders.fetch_records(0, 1..1_000_000, 1_000).await.unwrap().0[0].record, record);
}

use testcontainers_modules::{kafka::apache, testcontainers::{ImageExt, runners::AsyncRunner}};

#[tokio::test]
async fn container() {
    let kafka = apache::Kafka::default().with_name("trial").with_tag("4.3.0").with_env_var("SIMRUN_TOPICS", "orders").start().await.unwrap();
    round_trip(format!("127.0.0.1:{}", kafka.get_host_port_ipv4(apache::KAFKA_PORT).await.unwrap())).await;
}

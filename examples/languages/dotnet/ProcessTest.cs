using System.Diagnostics;
using Confluent.Kafka;
using Xunit;

public class ProcessTest {
    [Fact] public async Task Orders() {
        using var trial = Process.Start(new ProcessStartInfo("simrun", "serve --listen=127.0.0.1:0 --topic=orders") { RedirectStandardOutput = true })!;
        try { await RoundTrip(trial.StandardOutput.ReadLine()!.Split(' ')[1]); } finally { trial.Kill(); }
    }

    internal static async Task RoundTrip(string servers) {
        using var producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = servers }).Build();
        await producer.ProduceAsync("orders", new() { Value = "hello" });
        var config = new ConsumerConfig { BootstrapServers = servers, GroupId = "audit", AutoOffsetReset = AutoOffsetReset.Earliest };
        using var consumer = new ConsumerBuilder<Null, string>(config).Build();
        consumer.Subscribe("orders");
        Assert.Equal("hello", consumer.Consume(TimeSpan.FromSeconds(30)).Message.Value);
    }
}

using Testcontainers.Kafka;
using Xunit;

public class ContainerTest {
    [Fact] public async Task Orders() {
        await using var kafka = new KafkaBuilder("trial:4.3.0").WithVendor(KafkaVendor.ApacheSoftwareFoundation).Build();
        await kafka.StartAsync();
        await ProcessTest.RoundTrip(kafka.GetBootstrapAddress());
    }
}

import org.junit.jupiter.api.Test;
import trial.junit.Broker;
import trial.junit.TrialBroker;

@TrialBroker(topics = "orders:3")
class OrdersTest {
    @Test
    void broker(Broker broker) throws Exception {
        RoundTrip.roundTrip(broker.bootstrapServers());
    }
}

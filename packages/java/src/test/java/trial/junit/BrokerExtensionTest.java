package trial.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.env.Environment;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@TrialBroker(topics = "orders:2")
@SpringJUnitConfig(BrokerExtensionTest.Application.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // Spring then asks for the broker before JUnit does
class BrokerExtensionTest {
    private static final String PROPERTY = "spring.kafka.bootstrap-servers";

    @Autowired
    private Environment outer;

    static class Application {
    }

    @Test
    void springHasTheAddressOfARunningBroker(Broker broker) throws IOException {
        assertEquals(broker.bootstrapServers(), outer.getProperty(PROPERTY));
        String[] address = broker.bootstrapServers().split(":");
        new Socket(address[0], Integer.parseInt(address[1])).close();
    }

    @Test
    void aTestStartsABrokerOfItsOwn(Broker ofClass) {
        try (Broker own = Broker.start("--topic=orders")) {
            assertEquals(own.bootstrapServers(), own.addresses().get("bootstrapServers"));
            assertNotEquals(ofClass.bootstrapServers(), own.bootstrapServers());
        }
    }

    @Nested
    class WithoutAnnotation {
        @Test
        void sharesTheBroker(Broker broker) {
            assertEquals(outer.getProperty(PROPERTY), broker.bootstrapServers());
        }
    }

    @Nested
    @TrialBroker(flags = "--brokers=1")
    class WithAnnotation {
        @Test
        void hasItsOwnBrokerAndContext(Broker broker, @Autowired Environment inner) {
            assertEquals(broker.bootstrapServers(), inner.getProperty(PROPERTY));
            assertNotEquals(broker.bootstrapServers(), outer.getProperty(PROPERTY));
        }
    }
}

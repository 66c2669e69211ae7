package trial.junit;

import java.util.List;
import java.util.Map;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Gives the context of a Spring test the address of its broker. System properties would mix up classes that run in
 * parallel. Only Spring loads this class, by META-INF/spring.factories.
 */
final class SpringBrokers implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(Class<?> type, List<ContextConfigurationAttributes> attributes) {
        return BrokerExtension.ownerOf(type).map(Address::new).orElse(null);
    }

    /** It is a part of the key of Spring's cache, so classes with different brokers share no context. */
    private record Address(Class<?> owner) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            String servers = BrokerExtension.brokerOf(owner).bootstrapServers();
            Map<String, Object> properties = Map.of("spring.kafka.bootstrap-servers", servers);
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("trial", properties));
        }
    }
}

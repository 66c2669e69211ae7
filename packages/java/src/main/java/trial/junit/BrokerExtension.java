package trial.junit;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Starts and stops the brokers of classes with {@link TrialBroker}. */
@SuppressWarnings("deprecation") // JUnit 5 lacks the replacements for getOrComputeIfAbsent and CloseableResource
final class BrokerExtension implements BeforeAllCallback, ParameterResolver {
    /** It is static, because Spring has no ExtensionContext and may ask before JUnit does. */
    private static final Map<Class<?>, Broker> RUNNING = new ConcurrentHashMap<>();

    /** Returns the class whose broker a test class uses: itself, or one in which it is nested. */
    static Optional<Class<?>> ownerOf(Class<?> type) {
        if (AnnotationSupport.isAnnotated(type, TrialBroker.class)) {
            return Optional.of(type);
        }
        boolean inner = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
        return inner ? ownerOf(type.getEnclosingClass()) : Optional.empty();
    }

    static Broker brokerOf(Class<?> owner) {
        return RUNNING.computeIfAbsent(owner, BrokerExtension::start);
    }

    private static Broker start(Class<?> owner) {
        TrialBroker settings = AnnotationSupport.findAnnotation(owner, TrialBroker.class).orElseThrow();
        List<String> flags = new ArrayList<>(List.of(settings.flags()));
        for (String topic : settings.topics()) {
            flags.add("--topic=" + topic);
        }
        return Broker.start(flags.toArray(String[]::new));
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Class<?> owner = owner(context);
        brokerOf(owner);
        // A nested class finds the entry of its outer class, and adds none.
        context.getStore(ExtensionContext.Namespace.create(BrokerExtension.class))
            .getOrComputeIfAbsent(owner, Stop::new);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Broker.class;
    }

    @Override
    public Broker resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return brokerOf(owner(context));
    }

    private static Class<?> owner(ExtensionContext context) {
        Class<?> type = context.getRequiredTestClass();
        return AnnotationSupport.isAnnotated(type, TrialBroker.class) ? type : owner(context.getParent().orElseThrow());
    }

    /** JUnit closes it after the callbacks of all extensions. The interface that it asks for has changed in 5.13. */
    private static final class Stop implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        private final Class<?> owner;

        Stop(Class<?> owner) {
            this.owner = owner;
        }

        @Override
        public void close() {
            Optional.ofNullable(RUNNING.remove(owner)).ifPresent(Broker::close);
        }
    }
}

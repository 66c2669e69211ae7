package trial.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Resolves parameters of the type {@link Trial}. */
public final class TrialExtension implements ParameterResolver, AfterEachCallback {
    /** Matches the number of an invocation of a parameterized or repeated test. */
    private static final Pattern INVOCATION = Pattern.compile("#\\d+");

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Trial.class;
    }

    @Override
    public Trial resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = context.getRequiredTestClass();
        String test = type.getName() + context.getTestMethod().map(method -> "#" + method.getName()).orElse("");
        String invocation = INVOCATION.matcher(context.getUniqueId()).results()
            .map(number -> number.group()).collect(Collectors.joining());
        String artifacts = context.getConfigurationParameter("trial.artifacts").orElse(Build.reports().toString());
        Trial trial = new Trial(test + invocation, () -> context.getConfigurationParameter("trial.replay"))
            .flags("--artifacts=" + artifacts, "--test-command=" + Build.commandFor(test));
        trialsOf(context).add(trial);
        return trial;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        trialsOf(context).forEach(Trial::awaitDebugger);
    }

    @SuppressWarnings("deprecation") // JUnit 5 lacks the replacement for getOrComputeIfAbsent
    private static List<Trial> trialsOf(ExtensionContext context) {
        ExtensionContext.Store store = context.getStore(ExtensionContext.Namespace.create(TrialExtension.class));
        return store.getOrComputeIfAbsent(context.getUniqueId(), id -> new Trials(), Trials.class).list;
    }

    /** Gives the list a class that the store can check. */
    private static final class Trials {
        private final List<Trial> list = new ArrayList<>();
    }
}

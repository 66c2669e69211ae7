package trial.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The flags of a test. A flag replaces its value from an earlier run, unless it is a list. */
final class Flags {
    private static final Set<String> LISTS = Set.of("--in", "--promise", "--unless", "--topic", "--group-config",
        "--env", "--volume", "--response", "--code", "--situations", "--at", "--on");

    private final List<String> earlier = new ArrayList<>();
    private final List<String> latest = new ArrayList<>();

    void add(String... words) {
        for (String word : words) {
            String name = word.split("=", 2)[0];
            if (name.startsWith("--") && !LISTS.contains(name)) {
                remove(earlier, name);
            }
            latest.add(word);
        }
    }

    /** Replaces all values of a flag. */
    void set(String name, String value) {
        remove(latest, name);
        add(name + "=" + value);
    }

    boolean has(String name) {
        return Stream.concat(earlier.stream(), latest.stream()).anyMatch(word -> word.split("=", 2)[0].equals(name));
    }

    List<String> forRun() {
        earlier.addAll(latest);
        latest.clear();
        return List.copyOf(earlier);
    }

    private static void remove(List<String> words, String name) {
        for (int i = words.indexOf(name); i >= 0; i = words.indexOf(name)) {
            boolean hasValue = i + 1 < words.size() && !words.get(i + 1).startsWith("-");
            words.subList(i, hasValue ? i + 2 : i + 1).clear();
        }
        words.removeIf(word -> word.startsWith(name + "="));
    }
}

package trial.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FlagsTest {
    @Test
    void aLaterRunReplacesValuesAndExtendsLists() {
        Flags flags = new Flags();
        flags.add("--in=a", "--out=b", "--cold", "--faults", "network", "--faults=crashes");
        flags.set("--out", "c");
        assertEquals("--in=a --cold --faults network --faults=crashes --out=c", String.join(" ", flags.forRun()));
        flags.add("--in=d", "--cold=false", "--faults", "none");
        assertEquals("--in=a --out=c --in=d --cold=false --faults none", String.join(" ", flags.forRun()));
    }
}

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

    @Test
    void aLaterRunReplacesTheShardAndKeepsResponses() {
        Flags flags = new Flags();
        flags.add("--shard=1/2", "--response=/stock=200");
        flags.forRun();
        flags.add("--shard=2/2", "--response=/card=404");
        assertEquals("--response=/stock=200 --shard=2/2 --response=/card=404", String.join(" ", flags.forRun()));
    }
}

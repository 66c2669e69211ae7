package interop

import (
	"os"
	"path/filepath"
	"testing"

	"trial/tests/internal/suite"
)

// The engine must have the same configs as Kafka's jars. The test compares the table of
// all configs, and whether values around their bounds are accepted. UPDATE_GOLDEN=1
// writes both files again.
func TestTheTableOfConfigsIsKafkas(t *testing.T) {
	dir := suite.Path("engine/kafka/control/configs")
	for what, file := range map[string]string{"table": "kafka.txt", "answers": "testdata/answers.txt"} {
		t.Run(what, func(t *testing.T) {
			cmd := suite.Java(t, "testdata/KafkaConfigs.java", what)
			cmd.Stderr = os.Stderr
			got, err := cmd.Output()
			if err != nil {
				t.Fatal(err)
			}
			path := filepath.Join(dir, file)
			if os.Getenv("UPDATE_GOLDEN") != "" {
				if err := os.WriteFile(path, got, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if string(got) != string(want) {
				t.Errorf("%s differs from what Kafka's jars have; UPDATE_GOLDEN=1 writes it anew", path)
			}
		})
	}
}

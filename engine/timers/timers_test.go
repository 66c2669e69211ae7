package timers

import "testing"

func TestTheTableIsComplete(t *testing.T) {
	if len(Classes) != int(end)-1 {
		t.Fatalf("the table has %d classes, want %d", len(Classes), end-1)
	}
	for i, c := range Classes {
		if int(c.ID) != i+1 {
			t.Errorf("row %d, %s, has the id %d", i+1, c.Name, c.ID)
		}
		if found, ok := Find(c.Name); !ok || found.ID != c.ID || Name(c.ID) != c.Name {
			t.Errorf("class %s: its name is not unique", c.Name)
		}
	}
	if Name(0) != "" || Name(end) != "" {
		t.Error("a class that does not exist has a name")
	}
}

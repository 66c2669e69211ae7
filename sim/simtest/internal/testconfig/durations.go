package testconfig

import (
	"fmt"
	"path"
	"reflect"
	"strconv"
	"time"

	"trial/clock"
)

// TinyDurations returns a sentence for each field that was probably meant as milliseconds.
func (c Config) TinyDurations() []string {
	return TinyDurations("Config.", reflect.ValueOf(c), reflect.ValueOf(Config{}))
}

// TinyDurations returns a sentence for each duration in the struct cfg that was probably meant as milliseconds. usual has the defaults.
func TinyDurations(prefix string, cfg, usual reflect.Value) (found []string) {
	for i := range cfg.NumField() {
		field, value := cfg.Type().Field(i), cfg.Field(i)
		switch field.Type {
		case reflect.TypeFor[clock.Duration](), reflect.TypeFor[time.Duration]():
			if d := time.Duration(value.Int()); IsTiny(d, time.Duration(usual.Field(i).Int())) {
				unit := path.Base(field.Type.PkgPath())
				found = append(found, fmt.Sprintf("%s%s = %d means %s ms, because durations count nanoseconds; for %v, write %[3]d * %[6]s.Millisecond",
					prefix, field.Name, int64(d), strconv.FormatFloat(float64(d)/float64(time.Millisecond), 'f', -1, 64), d*time.Millisecond, unit))
			}
		default:
			if field.Type.Kind() == reflect.Struct {
				inner := prefix
				if !field.Anonymous {
					inner += field.Name + "."
				}
				found = append(found, TinyDurations(inner, value, usual.Field(i))...)
			}
		}
	}
	return found
}

// IsTiny reports whether a duration is implausible. A day in milliseconds is 86.4 ms. A value below that is suspect if
// Kafka's configs can't express it, or if it is far below the default.
func IsTiny(d, usual time.Duration) bool {
	const day = 86_400_000
	return 0 < d && d <= day && (d%time.Millisecond != 0 || d < usual/10_000)
}

package linux

import "runtime"

// featureMasks are the settings by which runtimes leave out the features that only some processors have: those beyond x86-64-v3,
// and the random numbers of the hardware. Most hosts cannot trap cpuid, so the runtimes must be asked.
var featureMasks = []struct {
	variable, mask string
	separator      string // "" if the variable has one value
}{
	{"GLIBC_TUNABLES", "glibc.cpu.hwcaps=-AVX512F,-AVX512CD,-AVX512BW,-AVX512DQ,-AVX512VL,-RTM", ":"},
	{toolOptions, "-XX:UseAVX=2", " "},
	{"OPENSSL_ia32cap", "~0x4000000000000000:~0xd0270000", ""},
	{"DOTNET_EnableAVX512F", "0", ""},
	{"DOTNET_EnableAVX512", "0", ""}, // its name since .NET 10
}

// hideFeatures adds the masks to variables. The settings of the user have priority.
func hideFeatures(values map[string]string) {
	if runtime.GOARCH != "amd64" { // on arm64 runtimes ask the kernel, so the supervisor answers
		return
	}
	for _, f := range featureMasks {
		if own := values[f.variable]; own == "" {
			values[f.variable] = f.mask
		} else if f.separator != "" {
			values[f.variable] = f.mask + f.separator + own
		}
	}
}

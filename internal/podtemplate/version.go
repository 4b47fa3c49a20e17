package podtemplate

// APIVersion returns the API version of a kind that the operator may read, or "".
func APIVersion(kind string) string { return apiVersion(kind) }

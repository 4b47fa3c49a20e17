// Package input reads files and HTTP responses up to a maximum size. More data is an error, and is never
// cut off silently. Text files may have the encodings that editors and shells write on Windows.
package input

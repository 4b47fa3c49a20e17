/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Detects whether a thread is writing a TLS handshake message. */
#pragma once

#include "written.h"

/* TLS record types and handshake message types, from RFC 8446, sections 5.1, 4 and D.4. */
#define CHANGE_CIPHER_SPEC 20
#define HANDSHAKE 22
#define HELLO 2
#define MAJOR_VERSION 3
#define ALERT_BYTES 31 /* the maximum size of the alert that closes a connection, with an AEAD cipher */
#define FINISHED_BYTES 80 /* the maximum size of the last flight of a TLS 1.3 client without a certificate */

/* After a ServerHello, the next data from the client is also part of the handshake. */
enum { OTHER, SERVER_HELLO, REST_OF_HANDSHAKE };

static __noinline int written_record(void)
{
	void *buffer = written_buffer();
	struct {
		u8 type, major, minor, length[2], message;
	} record = {};

	if (!buffer)
		return OTHER;
	bpf_probe_read_user(&record, sizeof(record), buffer);
	if (record.major != MAJOR_VERSION || (record.type != HANDSHAKE && record.type != CHANGE_CIPHER_SPEC))
		return OTHER;
	return record.type == HANDSHAKE && record.message == HELLO ? SERVER_HELLO : REST_OF_HANDSHAKE;
}

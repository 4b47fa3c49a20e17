/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Detects whether a thread is writing a TLS handshake message. A program can't reach the payload of a
 * packet, so it reads the first bytes of the system call's buffer. The bytes are not stored. */
#pragma once

#include "syscall.h"

/* TLS record types and handshake message types, from RFC 8446, sections 5.1, 4 and D.4. */
#define CHANGE_CIPHER_SPEC 20
#define HANDSHAKE 22
#define HELLO 2
#define MAJOR_VERSION 3
#define ALERT_BYTES 31 /* the maximum size of the alert that closes a connection, with an AEAD cipher */
#define FINISHED_BYTES 80 /* the maximum size of the last flight of a TLS 1.3 client without a certificate */

#if defined(__TARGET_ARCH_x86)
enum { WRITE = 1, WRITEV = 20, SENDTO = 44, SENDMSG = 46 };
#define BUFFER(from) ((from)->si)
#else
enum { WRITE = 64, WRITEV = 66, SENDTO = 206, SENDMSG = 211 };
#define BUFFER(from) ((from)->regs[1])
#endif

#define MSG_IOV 16 /* the offset of msg_iov in struct msghdr */

/* After a ServerHello, the next data from the client is also part of the handshake. */
enum { OTHER, SERVER_HELLO, REST_OF_HANDSHAKE };

static __noinline int written_record(void)
{
	struct pt_regs *regs = user_registers();
	u64 call = number_of(regs);
	void *buffer = 0;
	struct {
		u8 type, major, minor, length[2], message;
	} record = {};

	core_read(&buffer, &BUFFER(regs));
	if (call == SENDMSG)
		bpf_probe_read_user(&buffer, sizeof(buffer), buffer + MSG_IOV);
	if (call == SENDMSG || call == WRITEV)
		bpf_probe_read_user(&buffer, sizeof(buffer), buffer);
	else if (call != WRITE && call != SENDTO)
		return OTHER;
	bpf_probe_read_user(&record, sizeof(record), buffer);
	if (record.major != MAJOR_VERSION || (record.type != HANDSHAKE && record.type != CHANGE_CIPHER_SPEC))
		return OTHER;
	return record.type == HANDSHAKE && record.message == HELLO ? SERVER_HELLO : REST_OF_HANDSHAKE;
}

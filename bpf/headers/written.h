/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Finds the data that a thread is writing. A program can't reach the payload of a packet, so it reads
 * the first bytes of the system call's buffer. The bytes are not stored. */
#pragma once

#include "syscall.h"

#if defined(__TARGET_ARCH_x86)
enum { WRITE = 1, WRITEV = 20, SENDTO = 44, SENDMSG = 46 };
#define BUFFER(from) ((from)->si)
#else
enum { WRITE = 64, WRITEV = 66, SENDTO = 206, SENDMSG = 211 };
#define BUFFER(from) ((from)->regs[1])
#endif

#define MSG_IOV 16 /* the offset of msg_iov in struct msghdr */

/* Returns an address in user space, or 0 if the running thread is not writing from a buffer. */
static __always_inline void *written_buffer(void)
{
	struct pt_regs *regs = user_registers();
	u64 call = number_of(regs);
	void *buffer = 0;

	core_read(&buffer, &BUFFER(regs));
	if (call == SENDMSG)
		bpf_probe_read_user(&buffer, sizeof(buffer), buffer + MSG_IOV);
	if (call == SENDMSG || call == WRITEV)
		bpf_probe_read_user(&buffer, sizeof(buffer), buffer);
	else if (call != WRITE && call != SENDTO)
		return 0;
	return buffer;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/certificate.h"

#include <arpa/inet.h>
#include <openssl/x509v3.h>
#include <time.h>

#define DATE_SIZE   24
#define DATE_FORMAT "%Y-%m-%dT%H:%M:%SZ"

static const char *date(const ASN1_TIME *t, char ret[DATE_SIZE])
{
	struct tm tm;

	if (ASN1_TIME_to_tm(t, &tm) != 1 || !strftime(ret, DATE_SIZE, DATE_FORMAT, &tm))
		snprintf(ret, DATE_SIZE, "?");
	return ret;
}

/* Appends the certificate's subject alternative names, separated by blanks. An address cannot
 * contain a blank. A blank in a DNS name would only end that name early. */
static void add_names(struct text *t, const X509 *cert)
{
	GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);

	for (int i = 0; i < (names ? sk_GENERAL_NAME_num(names) : 0); i++) {
		const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, i);
		const ASN1_STRING *s = name->type == GEN_DNS ? name->d.dNSName : name->d.iPAddress;
		char ip[INET6_ADDRSTRLEN];

		if (name->type != GEN_DNS && name->type != GEN_IPADD)
			continue;
		text_add(t, " ");
		if (name->type == GEN_DNS)
			text_add_escaped(t, (const char *)ASN1_STRING_get0_data(s),
					 (size_t)ASN1_STRING_length(s));
		else if (inet_ntop(ASN1_STRING_length(s) == 4 ? AF_INET : AF_INET6,
				   ASN1_STRING_get0_data(s), ip, sizeof(ip)))
			text_add(t, "%s", ip);
	}
	GENERAL_NAMES_free(names);
}

void certificate_fact(struct text *facts, const char *name, X509 *cert)
{
	char from[DATE_SIZE], until[DATE_SIZE], subject[128] = "", names[FACT_VALUE_SIZE] = "";

	X509_NAME_get_text_by_NID(X509_get_subject_name(cert), NID_commonName, subject,
				  sizeof(subject));
	add_names(&TEXT(names), cert);
	facts_add(facts, name, "from %s until %s of %s%s%s", date(X509_get0_notBefore(cert), from),
		  date(X509_get0_notAfter(cert), until), subject[0] ? subject : "nobody",
		  names[0] ? " for" : "", names);
}

void certificate_clock(struct text *facts)
{
	const time_t now = time(NULL);
	char text[DATE_SIZE];
	struct tm tm;

	strftime(text, sizeof(text), DATE_FORMAT, gmtime_r(&now, &tm));
	facts_add(facts, "clock", "%s", text);
}

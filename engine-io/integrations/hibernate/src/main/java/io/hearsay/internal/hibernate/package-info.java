/** A second-level cache for Hibernate, which applications select by the name <code>hearsay</code>. */
package io.hearsay.internal.hibernate;

/** The settings of the second-level cache for Hibernate, whose entries are invalidated on all members. */
package io.hearsay.hibernate;

package io.hearsay.spring.jpa;

import org.springframework.data.repository.CrudRepository;

interface ProductRepository extends CrudRepository<Product, Long>
{
}

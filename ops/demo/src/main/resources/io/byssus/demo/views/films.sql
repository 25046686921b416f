SELECT f.film_id, JSON_OBJECT(
  'title', f.title,
  'rate', CAST(f.rental_rate AS CHAR),
  'language', l.name,
  'categories', JSON_COMPACT(IFNULL((
    SELECT JSON_ARRAYAGG(c.name ORDER BY c.category_id)
    FROM film_category fc JOIN category c USING (category_id) WHERE fc.film_id = f.film_id), '[]')),
  'actors', JSON_COMPACT(IFNULL((
    SELECT JSON_ARRAYAGG(CONCAT(a.first_name, ' ', a.last_name) ORDER BY a.actor_id)
    FROM film_actor fa JOIN actor a USING (actor_id) WHERE fa.film_id = f.film_id), '[]')),
  'stock', JSON_OBJECT(
    'store1', (SELECT COUNT(*) FROM inventory i WHERE i.film_id = f.film_id AND i.store_id = 1),
    'store2', (SELECT COUNT(*) FROM inventory i WHERE i.film_id = f.film_id AND i.store_id = 2)))
FROM film f JOIN language l USING (language_id)
